FROM scratch AS pages
ARG MODE
COPY index.html /

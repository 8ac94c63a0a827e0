name: shop
services:
  web:
    image: nginx:${TAG:-latest}
    ports: ["8080:80"]
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy }, migrate: { condition: service_completed_successfully } }
    networks: [default, back]
  db:
    image: postgres
    environment: { POSTGRES_DB: shop }
    volumes: ["data:/var/lib/postgresql/data"]
    healthcheck: { test: pg_isready }
    networks: [back]
  migrate: { image: postgres, command: psql -f /schema.sql }
  debug: { image: debian, profiles: [debug], privileged: true }
volumes: { data: { x-godwit: { size: 1g } } }
networks: { back: {} }

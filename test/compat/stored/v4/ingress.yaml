routes:
  - host: own.localhost
    path: /api
    port: 8080
    certificateSecret: pair
    address: 10.80.0.9
    isService: false
    name: walled
    project: guests
    problem: ""
  - host: pages.localhost
    path: ""
    port: 80
    certificateSecret: ""
    address: 10.79.0.3
    isService: true
    name: front.pages
    project: pages
    problem: ""
obtained:
  pages.localhost:
    issuer: Godwit ingress - ECC Intermediate
    expiresAtMs: 1799593219000
    fingerprint: 95601a3d32ec9878bb84f2b717cdc3a062060ce366f26f08701fac972c26a0aa
uploaded:
  own.localhost:
    issuer: Own
    expiresAtMs: 4953150117000
    fingerprint: a6fe0c722d4136fbf0b2884e3627b83b94c6c859169303fec133491c067e2636

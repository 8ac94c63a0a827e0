current: login
all:
  - name: certificate
    context:
      api: 192.0.2.1:7443,192.0.2.2:7443
      ca: |
        -----BEGIN CERTIFICATE-----
        example
        -----END CERTIFICATE-----
      cert: /home/anna/anna.crt
      key: /home/anna/anna.key
    variables:
      GODWIT_API: 192.0.2.1:7443,192.0.2.2:7443
      GODWIT_TLS_CA: |
        -----BEGIN CERTIFICATE-----
        example
        -----END CERTIFICATE-----
      GODWIT_TLS_CERT: /home/anna/anna.crt
      GODWIT_TLS_KEY: /home/anna/anna.key
  - name: former
    context:
      api: 192.0.2.1:7443,192.0.2.2:7443
      ca: |
        -----BEGIN CERTIFICATE-----
        example
        -----END CERTIFICATE-----
      isLoggedOut: true
    variables: {}
  - name: login
    context:
      api: 192.0.2.1:7443,192.0.2.2:7443
      ca: |
        -----BEGIN CERTIFICATE-----
        example
        -----END CERTIFICATE-----
      login:
        issuer: https://login.example
        clientId: godwit
        clientSecret: example
        idToken: an.id.token
        refreshToken: refresh
        lifetimeMs: 300000
        receivedAtMs: 1
      user: user:anna@example.org
    variables:
      GODWIT_API: 192.0.2.1:7443,192.0.2.2:7443
      GODWIT_TLS_CA: |
        -----BEGIN CERTIFICATE-----
        example
        -----END CERTIFICATE-----
      GODWIT_TOKEN: an.id.token
  - name: socket
    context:
      api: unix:/run/godwit/api.sock
    variables:
      GODWIT_API: unix:/run/godwit/api.sock
  - name: token
    context:
      api: 192.0.2.1:7443,192.0.2.2:7443
      ca: |
        -----BEGIN CERTIFICATE-----
        example
        -----END CERTIFICATE-----
      token: example
      user: token:ci
    variables:
      GODWIT_API: 192.0.2.1:7443,192.0.2.2:7443
      GODWIT_TLS_CA: |
        -----BEGIN CERTIFICATE-----
        example
        -----END CERTIFICATE-----
      GODWIT_TOKEN: example

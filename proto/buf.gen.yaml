version: v2
plugins:
  - local: ../node_modules/.bin/protoc-gen-ts_proto
    out: gen
    opt:
      - oneof=unions-value
      - forceLong=number
      - stringEnums=true
      - enumsAsLiterals=true
      - removeEnumPrefix=true
      - unrecognizedEnum=false
      - importSuffix=.ts
      - esModuleInterop=true
      - env=node
      - outputServices=grpc-js
      - useExactTypes=false
      - outputSchema=false
  - local: [../node_modules/.bin/node, idempotency-plugin.ts]
    out: gen
    strategy: all
  - local: [../node_modules/.bin/node, openapi-plugin.ts]
    out: gen
    strategy: all

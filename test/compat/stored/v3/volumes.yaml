volumes:
  data:
    notes:
      name: data
      generation: 0
      isCopy: false
      isUnused: false
      sizeBytes: 67108864
      copies: 2
      project: team
      mountedAt: /var/lib/godwit-compat/hosts/n1/state/containers/61aa2c6acaf99012/volume-0
    files:
      - ".: 40755 0 0 0 1798712247161114856 links to .  "
      - "./attributes: 100644 0 0 0 1798712246209114873 links to ./attributes 16 d2l0aCBhdHRyaWJ1dGVzCg== security.capability=0100000200040000000000000000000000000000 user.binary=000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff user.colour=677265656e"
      - "./day: 100644 0 0 0 1798712248685114829 links to ./day 10 d2VkbmVzZGF5Cg== "
      - "./plain: 104750 1000 1001 0 1767323045678901234 links to ./plain 6 cGxhaW4K "
    snapshots:
      - name: monday
        takenAtMs: 1798712247237
        files:
          - ".: 40755 0 0 0 1798712247161114856 links to .  "
          - "./attributes: 100644 0 0 0 1798712246209114873 links to ./attributes 16 d2l0aCBhdHRyaWJ1dGVzCg== security.capability=0100000200040000000000000000000000000000 user.binary=000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff user.colour=677265656e"
          - "./day: 100644 0 0 0 1798712247161114856 links to ./day 7 bW9uZGF5Cg== "
          - "./plain: 104750 1000 1001 0 1767323045678901234 links to ./plain 6 cGxhaW4K "
      - name: tuesday
        takenAtMs: 1798712248262
        files:
          - ".: 40755 0 0 0 1798712247161114856 links to .  "
          - "./attributes: 100644 0 0 0 1798712246209114873 links to ./attributes 16 d2l0aCBhdHRyaWJ1dGVzCg== security.capability=0100000200040000000000000000000000000000 user.binary=000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff user.colour=677265656e"
          - "./day: 100644 0 0 0 1798712247293114854 links to ./day 8 dHVlc2RheQo= "
          - "./plain: 104750 1000 1001 0 1767323045678901234 links to ./plain 6 cGxhaW4K "
  common.shop:
    notes:
      name: common.shop
      generation: 0
      isCopy: false
      isUnused: false
      fileSystem: xfs
      sizeBytes: 536870912
      copies: 2
      project: shop
      sharedAt:
        - /var/lib/godwit-compat/hosts/n1/state/containers/f9b142102e946921/volume-0
        - /var/lib/godwit-compat/hosts/n1/state/containers/6f267d869f198a02/volume-0
    files:
      - ".: 40755 0 0 0 1798712271280167504 links to .  "
      - "./day: 100644 0 0 0 1798712271673114423 links to ./day 7 ZnJpZGF5Cg== "
    snapshots:
      - name: thursday
        takenAtMs: 1798712271537
        files:
          - ".: 40755 0 0 0 1798712271280167504 links to .  "
          - "./day: 100644 0 0 0 1798712271281114430 links to ./day 9 dGh1cnNkYXkK "
replicas:
  data:
    notes:
      name: data
      generation: 0
      isCopy: true
      isUnused: false
      sizeBytes: 67108864
      copies: 2
      project: team
      group: []
    files:
      - ".: 40755 0 0 0 1798712247161114856 links to .  "
      - "./attributes: 100644 0 0 0 1798712246209114873 links to ./attributes 16 d2l0aCBhdHRyaWJ1dGVzCg== security.capability=0100000200040000000000000000000000000000 user.binary=000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff user.colour=677265656e"
      - "./day: 100644 0 0 0 1798712248685114829 links to ./day 10 d2VkbmVzZGF5Cg== "
      - "./plain: 104750 1000 1001 0 1767323045678901234 links to ./plain 6 cGxhaW4K "
    snapshots:
      - name: monday
        takenAtMs: 1798712247237
        files:
          - ".: 40755 0 0 0 1798712247161114856 links to .  "
          - "./attributes: 100644 0 0 0 1798712246209114873 links to ./attributes 16 d2l0aCBhdHRyaWJ1dGVzCg== security.capability=0100000200040000000000000000000000000000 user.binary=000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff user.colour=677265656e"
          - "./day: 100644 0 0 0 1798712247161114856 links to ./day 7 bW9uZGF5Cg== "
          - "./plain: 104750 1000 1001 0 1767323045678901234 links to ./plain 6 cGxhaW4K "
      - name: tuesday
        takenAtMs: 1798712248262
        files:
          - ".: 40755 0 0 0 1798712247161114856 links to .  "
          - "./attributes: 100644 0 0 0 1798712246209114873 links to ./attributes 16 d2l0aCBhdHRyaWJ1dGVzCg== security.capability=0100000200040000000000000000000000000000 user.binary=000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff user.colour=677265656e"
          - "./day: 100644 0 0 0 1798712247293114854 links to ./day 8 dHVlc2RheQo= "
          - "./plain: 104750 1000 1001 0 1767323045678901234 links to ./plain 6 cGxhaW4K "
  common.shop:
    notes:
      name: common.shop
      generation: 0
      isCopy: true
      isUnused: false
      fileSystem: xfs
      sizeBytes: 536870912
      copies: 2
      project: shop
      group: []
    files:
      - ".: 40755 0 0 0 1798712271280167504 links to .  "
      - "./day: 100644 0 0 0 1798712271673114423 links to ./day 7 ZnJpZGF5Cg== "
    snapshots:
      - name: thursday
        takenAtMs: 1798712271537
        files:
          - ".: 40755 0 0 0 1798712271280167504 links to .  "
          - "./day: 100644 0 0 0 1798712271281114430 links to ./day 9 dGh1cnNkYXkK "

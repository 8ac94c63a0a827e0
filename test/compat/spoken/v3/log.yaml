version: 14
since:
  v0_2: 13
  v0_3: 14

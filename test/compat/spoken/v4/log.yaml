version: 15
since:
  v0_2: 13
  v0_3: 14
  v0_4: 15

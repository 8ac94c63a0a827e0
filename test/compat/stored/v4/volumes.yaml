volumes:
  godwit-ingress:
    notes:
      name: godwit-ingress
      generation: 0
      isCopy: false
      isUnused: false
      fileSystem: xfs
      sizeBytes: 268435456
      copies: 2
      project: godwit-ingress
      markedBytes: 467488
      mountedAt: /var/lib/godwit-compat/hosts/n1/state/containers/7f4a343d51aaa7f7/volume-0
    files:
      - ".: 40755 0 0 0 1799550019639648100 links to .  "
      - "./config-7a996231-6e6d-48bc-96a6-1ae987f0bc60.json: 100600 0 0 0 1799550019631648100 links to ./config-7a996231-6e6d-48bc-96a6-1ae987f0bc60.json 1903 eyJAaWQiOiJlM2IwYzQ0Mjk4ZmMxYzE0OWFmYmY0Yzg5OTZmYjkyNDI3YWU0MWU0NjQ5YjkzNGNhNDk1OTkxYjc4NTJiODU1IiwiYWRtaW4iOnsibGlzdGVuIjoidW5peC8vcnVuL2FkbWluLnNvY2siLCJjb25maWciOnsicGVyc2lzdCI6ZmFsc2V9fSwic3RvcmFnZSI6eyJtb2R1bGUiOiJmaWxlX3N5c3RlbSIsInJvb3QiOiIvZGF0YS9pbnRlcm5hbCJ9LCJsb2dnaW5nIjp7ImxvZ3MiOnsiY2VydGlmaWNhdGVzIjp7IndyaXRlciI6eyJvdXRwdXQiOiJmaWxlIiwiZmlsZW5hbWUiOiIvcnVuL2ludGVybmFsLmxvZyIsInJvbGxfc2l6ZV9tYiI6NCwicm9sbF9rZWVwIjoxfSwiZW5jb2RlciI6eyJmb3JtYXQiOiJqc29uIn0sImluY2x1ZGUiOlsidGxzIl19fX0sImFwcHMiOnsicGtpIjp7ImNlcnRpZmljYXRlX2F1dGhvcml0aWVzIjp7ImxvY2FsIjp7Im5hbWUiOiJHb2R3aXQgaW5ncmVzcyIsImluc3RhbGxfdHJ1c3QiOmZhbHNlfX19LCJ0bHMiOnsiY2VydGlmaWNhdGVzIjp7ImF1dG9tYXRlIjpbInBhZ2VzLmxvY2FsaG9zdCJdfSwiYXV0b21hdGlvbiI6eyJwb2xpY2llcyI6W3siaXNzdWVycyI6W3sibW9kdWxlIjoiaW50ZXJuYWwifV19XSwicmVuZXdfaW50ZXJ2YWwiOiIxbSJ9fSwiaHR0cCI6eyJzZXJ2ZXJzIjp7Imh0dHBzIjp7Imxpc3RlbiI6WyI6NDQzIl0sInByb3RvY29scyI6WyJoMSIsImgyIl0sImF1dG9tYXRpY19odHRwcyI6eyJkaXNhYmxlIjp0cnVlfSwicm91dGVzIjpbeyJtYXRjaCI6W3siaG9zdCI6WyJwYWdlcy5sb2NhbGhvc3QiXX1dLCJoYW5kbGUiOlt7ImhhbmRsZXIiOiJtYXAiLCJzb3VyY2UiOiJ7dGltZS5ub3cudW5peH0iLCJkZXN0aW5hdGlvbnMiOlsie3Bvb2x9Il0sIm1hcHBpbmdzIjpbeyJpbnB1dF9yZWdleHAiOiJeLiooLikkIiwib3V0cHV0cyI6WyIkezF9Il19XX0seyJoYW5kbGVyIjoicmV2ZXJzZV9wcm94eSIsInVwc3RyZWFtcyI6W3siZGlhbCI6Ils6OmZmZmY6MTAuODAuMC4yJXtwb29sfV06ODAifV0sInRyYW5zcG9ydCI6eyJwcm90b2NvbCI6Imh0dHAiLCJjb21wcmVzc2lvbiI6ZmFsc2UsImtlZXBfYWxpdmUiOnsiaWRsZV90aW1lb3V0IjoiMXMiLCJtYXhfaWRsZV9jb25uc19wZXJfaG9zdCI6MTAyNH19LCJsb2FkX2JhbGFuY2luZyI6eyJyZXRyaWVzIjoyMCwidHJ5X2R1cmF0aW9uIjoiMzBzIiwidHJ5X2ludGVydmFsIjoiMjUwbXMifSwiaGVhZGVycyI6eyJyZXF1ZXN0Ijp7InNldCI6eyJYLVJlYWwtSXAiOlsie2h0dHAucmVxdWVzdC5yZW1vdGUuaG9zdH0iXX0sImRlbGV0ZSI6WyJGb3J3YXJkZWQiXX19LCJzdHJlYW1fY2xvc2VfZGVsYXkiOiI4NzYwMGgifV19LHsiaGFuZGxlIjpbeyJoYW5kbGVyIjoic3RhdGljX3Jlc3BvbnNlIiwic3RhdHVzX2NvZGUiOjQwNH1dfV0sInRsc19jb25uZWN0aW9uX3BvbGljaWVzIjpbe31dfSwiaHR0cCI6eyJsaXN0ZW4iOlsiOjgwIl0sInByb3RvY29scyI6WyJoMSJdLCJhdXRvbWF0aWNfaHR0cHMiOnsiZGlzYWJsZSI6dHJ1ZX0sInJvdXRlcyI6W3sibWF0Y2giOlt7Imhvc3QiOlsicGFnZXMubG9jYWxob3N0Il19XSwiaGFuZGxlIjpbeyJoYW5kbGVyIjoic3RhdGljX3Jlc3BvbnNlIiwic3RhdHVzX2NvZGUiOjMwOCwiaGVhZGVycyI6eyJMb2NhdGlvbiI6WyJodHRwczovL3todHRwLnJlcXVlc3QuaG9zdH17aHR0cC5yZXF1ZXN0LnVyaX0iXX19XX0seyJoYW5kbGUiOlt7ImhhbmRsZXIiOiJzdGF0aWNfcmVzcG9uc2UiLCJzdGF0dXNfY29kZSI6NDA0fV19XX0sImtleXMiOnsibGlzdGVuIjpbIjEyNy4wLjAuMToyMDIwIl0sInByb3RvY29scyI6WyJoMSJdLCJhdXRvbWF0aWNfaHR0cHMiOnsiZGlzYWJsZSI6dHJ1ZX0sInJvdXRlcyI6W3siaGFuZGxlIjpbeyJoYW5kbGVyIjoic3RhdGljX3Jlc3BvbnNlIiwic3RhdHVzX2NvZGUiOjQwNH1dfV19fX19fQ== "
      - "./internal: 40700 0 0 0 1799550019639648100 links to ./internal  "
      - "./internal/certificates: 40700 0 0 0 1799550019639648100 links to ./internal/certificates  "
      - "./internal/certificates/local: 40700 0 0 0 1799550019639648100 links to ./internal/certificates/local  "
      - "./internal/certificates/local/pages.localhost: 40700 0 0 0 1799550019646968174 links to ./internal/certificates/local/pages.localhost  "
      - "./internal/certificates/local/pages.localhost/pages.localhost.crt: 100600 0 0 0 1799550019646677993 links to ./internal/certificates/local/pages.localhost/pages.localhost.crt 1324 LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ2VENDQVdLZ0F3SUJBZ0lRRzRGQlZpL24xWjF3YU9UTU9yS2hYekFLQmdncWhrak9QUVFEQWpBc01Tb3cKS0FZRFZRUURFeUZIYjJSM2FYUWdhVzVuY21WemN5QXRJRVZEUXlCSmJuUmxjbTFsWkdsaGRHVXdIaGNOTWpjdwpNVEV3TURNd01ERTVXaGNOTWpjd01URXdNVFV3TURFNVdqQUFNRmt3RXdZSEtvWkl6ajBDQVFZSUtvWkl6ajBECkFRY0RRZ0FFdWVOZVh2dzF2bEI2QWV4dlFOOXJ0ZmlNR0FnK09aM08reDBRem9YcktINmlTOExqL2ZJcDgyeVoKbG9UTzBZaDg2ZC9EeHkyRytSanZwc2pzYTFMZTE2T0JrVENCampBT0JnTlZIUThCQWY4RUJBTUNCNEF3SFFZRApWUjBsQkJZd0ZBWUlLd1lCQlFVSEF3RUdDQ3NHQVFVRkJ3TUNNQjBHQTFVZERnUVdCQlQ2bnBFTWVxSnZSVXRaCktNWWtyeXdTS05Hb0FUQWZCZ05WSFNNRUdEQVdnQlMyZ2hwWkkyQVp3amVURnpwQlkwSFFwNGVXaFRBZEJnTlYKSFJFQkFmOEVFekFSZ2c5d1lXZGxjeTVzYjJOaGJHaHZjM1F3Q2dZSUtvWkl6ajBFQXdJRFNRQXdSZ0loQU9BKwpuc3NyNzFRYVhUajlNMHZrWHpoZ2ZyV25QWW5OaTFwL1k3eTg0SEhsQWlFQTNoWjlld090ekpjMW5xcHlTTmovCmlOL3lPVTZUZ1YyVmluV0ZJUjYwYTNBPQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCi0tLS0tQkVHSU4gQ0VSVElGSUNBVEUtLS0tLQpNSUlCdWpDQ0FXQ2dBd0lCQWdJUkFPVFh2dVZ6R1dqUVh3T1dOTGxhdDF3d0NnWUlLb1pJemowRUF3SXdLVEVuCk1DVUdBMVVFQXhNZVIyOWtkMmwwSUdsdVozSmxjM01nTFNBeU1ESTNJRVZEUXlCU2IyOTBNQjRYRFRJM01ERXgKTURBek1EQXhPVm9YRFRJM01ERXhOekF6TURBeE9Wb3dMREVxTUNnR0ExVUVBeE1oUjI5a2QybDBJR2x1WjNKbApjM01nTFNCRlEwTWdTVzUwWlhKdFpXUnBZWFJsTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowREFRY0RRZ0FFCjlWWjdKaDdPa3MxaUNlVmwxelZoTmxvUVQ3VzEvTDFvM1lhMUxHUUZkV05ZbDcrYVN1MmFOWmhobnppZ2kzMzQKL0duYmhPcU1xcWdROHAvRWVhVWZWcU5tTUdRd0RnWURWUjBQQVFIL0JBUURBZ0VHTUJJR0ExVWRFd0VCL3dRSQpNQVlCQWY4Q0FRQXdIUVlEVlIwT0JCWUVGTGFDR2xrallCbkNONU1YT2tGalFkQ25oNWFGTUI4R0ExVWRJd1FZCk1CYUFGQXZHSzZrcnVwWWlkWTQ3Z01lOGQ5citjVlhTTUFvR0NDcUdTTTQ5QkFNQ0EwZ0FNRVVDSVFDZDhTRGgKYlV5OXVPc3RCT2sycDJ4bnN3ckNrWEdWa2JEeVZISzIvQkFkUGdJZ0grMEhQcHg0Wk5SanNsaGhvTGtzYnBzaQpBVXByRkswdnBYSHdmQjQxTUc0PQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg== "
      - "./internal/certificates/local/pages.localhost/pages.localhost.json: 100600 0 0 0 1799550019646968174 links to ./internal/certificates/local/pages.localhost/pages.localhost.json 59 ewoJInNhbnMiOiBbCgkJInBhZ2VzLmxvY2FsaG9zdCIKCV0sCgkiaXNzdWVyX2RhdGEiOiBudWxsCn0= "
      - "./internal/certificates/local/pages.localhost/pages.localhost.key: 100600 0 0 0 1799550019639648100 links to ./internal/certificates/local/pages.localhost/pages.localhost.key 227 LS0tLS1CRUdJTiBFQyBQUklWQVRFIEtFWS0tLS0tCk1IY0NBUUVFSUtVbC81cURhaC94cy9GTnp5QkxvbXNVNUNtb3lTS3laZUJmRGVzU1ZBSE5vQW9HQ0NxR1NNNDkKQXdFSG9VUURRZ0FFdWVOZVh2dzF2bEI2QWV4dlFOOXJ0ZmlNR0FnK09aM08reDBRem9YcktINmlTOExqL2ZJcAo4MnlabG9UTzBZaDg2ZC9EeHkyRytSanZwc2pzYTFMZTF3PT0KLS0tLS1FTkQgRUMgUFJJVkFURSBLRVktLS0tLQo= "
      - "./internal/last_clean.json: 100600 0 0 0 1799550019628722371 links to ./internal/last_clean.json 107 eyJ0bHMiOnsidGltZXN0YW1wIjoiMjAyNy0wMS0xMFQwMzowMDoxOS42MjkzMTU0MzlaIiwiaW5zdGFuY2VfaWQiOiIxZjg0NGE4Yy02ZGYyLTQ0MjYtYmI1Mi0yYjQxYmUxYTAxM2EifX0= "
      - "./internal/locks: 40700 0 0 0 1799550019646968174 links to ./internal/locks  "
      - "./internal/pki: 40700 0 0 0 1799550019615648101 links to ./internal/pki  "
      - "./internal/pki/authorities: 40700 0 0 0 1799550019615648101 links to ./internal/pki/authorities  "
      - "./internal/pki/authorities/local: 40700 0 0 0 1799550019623004850 links to ./internal/pki/authorities/local  "
      - "./internal/pki/authorities/local/intermediate.crt: 100600 0 0 0 1799550019622604158 links to ./internal/pki/authorities/local/intermediate.crt 660 LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ1akNDQVdDZ0F3SUJBZ0lSQU9UWHZ1VnpHV2pRWHdPV05MbGF0MXd3Q2dZSUtvWkl6ajBFQXdJd0tURW4KTUNVR0ExVUVBeE1lUjI5a2QybDBJR2x1WjNKbGMzTWdMU0F5TURJM0lFVkRReUJTYjI5ME1CNFhEVEkzTURFeApNREF6TURBeE9Wb1hEVEkzTURFeE56QXpNREF4T1Zvd0xERXFNQ2dHQTFVRUF4TWhSMjlrZDJsMElHbHVaM0psCmMzTWdMU0JGUTBNZ1NXNTBaWEp0WldScFlYUmxNRmt3RXdZSEtvWkl6ajBDQVFZSUtvWkl6ajBEQVFjRFFnQUUKOVZaN0poN09rczFpQ2VWbDF6VmhObG9RVDdXMS9MMW8zWWExTEdRRmRXTllsNythU3UyYU5aaGhuemlnaTMzNAovR25iaE9xTXFxZ1E4cC9FZWFVZlZxTm1NR1F3RGdZRFZSMFBBUUgvQkFRREFnRUdNQklHQTFVZEV3RUIvd1FJCk1BWUJBZjhDQVFBd0hRWURWUjBPQkJZRUZMYUNHbGtqWUJuQ041TVhPa0ZqUWRDbmg1YUZNQjhHQTFVZEl3UVkKTUJhQUZBdkdLNmtydXBZaWRZNDdnTWU4ZDlyK2NWWFNNQW9HQ0NxR1NNNDlCQU1DQTBnQU1FVUNJUUNkOFNEaApiVXk5dU9zdEJPazJwMnhuc3dyQ2tYR1ZrYkR5VkhLMi9CQWRQZ0lnSCswSFBweDRaTlJqc2xoaG9Ma3NicHNpCkFVcHJGSzB2cFhId2ZCNDFNRzQ9Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K "
      - "./internal/pki/authorities/local/intermediate.key: 100600 0 0 0 1799550019623004850 links to ./internal/pki/authorities/local/intermediate.key 227 LS0tLS1CRUdJTiBFQyBQUklWQVRFIEtFWS0tLS0tCk1IY0NBUUVFSUp4WHNhOGh1aVR2a2Jub0Uyb1IrQ2M2L0E3K1lmVStiWERNY1RnaHpWWlpvQW9HQ0NxR1NNNDkKQXdFSG9VUURRZ0FFOVZaN0poN09rczFpQ2VWbDF6VmhObG9RVDdXMS9MMW8zWWExTEdRRmRXTllsNythU3UyYQpOWmhobnppZ2kzMzQvR25iaE9xTXFxZ1E4cC9FZWFVZlZnPT0KLS0tLS1FTkQgRUMgUFJJVkFURSBLRVktLS0tLQo= "
      - "./internal/pki/authorities/local/root.crt: 100600 0 0 0 1799550019615648101 links to ./internal/pki/authorities/local/root.crt 611 LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJsVENDQVR5Z0F3SUJBZ0lSQUtFWkFaUEhLWFdDTFFQa0Iraitaa293Q2dZSUtvWkl6ajBFQXdJd0tURW4KTUNVR0ExVUVBeE1lUjI5a2QybDBJR2x1WjNKbGMzTWdMU0F5TURJM0lFVkRReUJTYjI5ME1CNFhEVEkzTURFeApNREF6TURBeE9Wb1hEVE0yTVRFeE9EQXpNREF4T1Zvd0tURW5NQ1VHQTFVRUF4TWVSMjlrZDJsMElHbHVaM0psCmMzTWdMU0F5TURJM0lFVkRReUJTYjI5ME1Ga3dFd1lIS29aSXpqMENBUVlJS29aSXpqMERBUWNEUWdBRTBZZG8KZFdrZlBERk1EcjZycCtYR05RTm5ha1pITkw0THQrc0djY1dSZVFiR3VMZ2M0U0NMS2pDZkFDQmRCa1Y1REEvaQpaRVFSZVJDbHBzblljNnJudGFORk1FTXdEZ1lEVlIwUEFRSC9CQVFEQWdFR01CSUdBMVVkRXdFQi93UUlNQVlCCkFmOENBUUV3SFFZRFZSME9CQllFRkF2R0s2a3J1cFlpZFk0N2dNZThkOXIrY1ZYU01Bb0dDQ3FHU000OUJBTUMKQTBjQU1FUUNJRzRoTVc0aTI1ejBJSXZLWmE5T2dVUi9MemJkN2puOTZxODBHbDVSY2pSSEFpQjNsWUtFZjN1Zgp5U1lkMnpMcFlvaFo2RzhtUlppT2JwMVBBeFJlRDlTSHN3PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo= "
      - "./internal/pki/authorities/local/root.key: 100600 0 0 0 1799550019620947671 links to ./internal/pki/authorities/local/root.key 227 LS0tLS1CRUdJTiBFQyBQUklWQVRFIEtFWS0tLS0tCk1IY0NBUUVFSU1ha2VXdWE5bTBDYVFzRnlHSkQxSzNqNjZ4a3J2WlhnT1VLYUtvVHN4cTVvQW9HQ0NxR1NNNDkKQXdFSG9VUURRZ0FFMFlkb2RXa2ZQREZNRHI2cnArWEdOUU5uYWtaSE5MNEx0K3NHY2NXUmVRYkd1TGdjNFNDTApLakNmQUNCZEJrVjVEQS9pWkVRUmVSQ2xwc25ZYzZybnRRPT0KLS0tLS1FTkQgRUMgUFJJVkFURSBLRVktLS0tLQo= "
    snapshots: []
  data:
    notes:
      name: data
      generation: 0
      isCopy: false
      isUnused: false
      sizeBytes: 67108864
      copies: 2
      project: team
      mountedAt: /var/lib/godwit-compat/hosts/n1/state/containers/a90af2e91c796c0b/volume-0
      markedBytes: 1644545
    files:
      - ".: 40755 0 0 0 1799550046523233465 links to .  "
      - "./attributes: 100644 0 0 0 1799550045827646924 links to ./attributes 16 d2l0aCBhdHRyaWJ1dGVzCg== security.capability=0100000200040000000000000000000000000000 user.binary=000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff user.colour=677265656e"
      - "./day: 100644 0 0 0 1799550047284584323 links to ./day 10 d2VkbmVzZGF5Cg== "
      - "./plain: 104750 1000 1001 0 1767323045678901234 links to ./plain 6 cGxhaW4K "
    snapshots:
      - name: monday
        takenAtMs: 1799550046593
        files:
          - ".: 40755 0 0 0 1799550046523233465 links to .  "
          - "./attributes: 100644 0 0 0 1799550045827646924 links to ./attributes 16 d2l0aCBhdHRyaWJ1dGVzCg== security.capability=0100000200040000000000000000000000000000 user.binary=000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff user.colour=677265656e"
          - "./day: 100644 0 0 0 1799550046523233465 links to ./day 7 bW9uZGF5Cg== "
          - "./plain: 104750 1000 1001 0 1767323045678901234 links to ./plain 6 cGxhaW4K "
      - name: tuesday
        takenAtMs: 1799550047052
        files:
          - ".: 40755 0 0 0 1799550046523233465 links to .  "
          - "./attributes: 100644 0 0 0 1799550045827646924 links to ./attributes 16 d2l0aCBhdHRyaWJ1dGVzCg== security.capability=0100000200040000000000000000000000000000 user.binary=000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff user.colour=677265656e"
          - "./day: 100644 0 0 0 1799550046603646889 links to ./day 8 dHVlc2RheQo= "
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
        - /var/lib/godwit-compat/hosts/n1/state/containers/e1881cee617751c6/volume-0
        - /var/lib/godwit-compat/hosts/n1/state/containers/752db44a8db42efc/volume-0
      markedBytes: 481005
    files:
      - ".: 40755 0 0 0 1799550086111645115 links to .  "
      - "./day: 100644 0 0 0 1799550086319645105 links to ./day 7 ZnJpZGF5Cg== "
    snapshots:
      - name: thursday
        takenAtMs: 1799550086256
        files:
          - ".: 40755 0 0 0 1799550086111645115 links to .  "
          - "./day: 100644 0 0 0 1799550086111645115 links to ./day 9 dGh1cnNkYXkK "
  content.pages:
    notes:
      name: content.pages
      generation: 0
      isCopy: false
      isUnused: false
      fileSystem: xfs
      sizeBytes: 268435456
      copies: 2
      project: pages
      sharedAt:
        - /var/lib/godwit-compat/hosts/n1/state/containers/960125d9e3e6fde1/volume-0
      markedBytes: 440455
    files:
      - ".: 40755 0 0 0 1799550114279932520 links to .  "
      - "./index.html: 100644 0 0 0 1799550113015000104 links to ./index.html 7 c2Vjb25kCg== "
      - "./upload: 100644 0 0 0 1799550113007643907 links to ./upload 9 dXBsb2FkZWQK "
    snapshots: []
replicas:
  godwit-ingress:
    notes:
      name: godwit-ingress
      generation: 0
      isCopy: true
      isUnused: false
      fileSystem: xfs
      sizeBytes: 268435456
      copies: 2
      project: godwit-ingress
      group: []
    files:
      - ".: 40755 0 0 0 1799550019639648100 links to .  "
      - "./config-7a996231-6e6d-48bc-96a6-1ae987f0bc60.json: 100600 0 0 0 1799550019631648100 links to ./config-7a996231-6e6d-48bc-96a6-1ae987f0bc60.json 1903 eyJAaWQiOiJlM2IwYzQ0Mjk4ZmMxYzE0OWFmYmY0Yzg5OTZmYjkyNDI3YWU0MWU0NjQ5YjkzNGNhNDk1OTkxYjc4NTJiODU1IiwiYWRtaW4iOnsibGlzdGVuIjoidW5peC8vcnVuL2FkbWluLnNvY2siLCJjb25maWciOnsicGVyc2lzdCI6ZmFsc2V9fSwic3RvcmFnZSI6eyJtb2R1bGUiOiJmaWxlX3N5c3RlbSIsInJvb3QiOiIvZGF0YS9pbnRlcm5hbCJ9LCJsb2dnaW5nIjp7ImxvZ3MiOnsiY2VydGlmaWNhdGVzIjp7IndyaXRlciI6eyJvdXRwdXQiOiJmaWxlIiwiZmlsZW5hbWUiOiIvcnVuL2ludGVybmFsLmxvZyIsInJvbGxfc2l6ZV9tYiI6NCwicm9sbF9rZWVwIjoxfSwiZW5jb2RlciI6eyJmb3JtYXQiOiJqc29uIn0sImluY2x1ZGUiOlsidGxzIl19fX0sImFwcHMiOnsicGtpIjp7ImNlcnRpZmljYXRlX2F1dGhvcml0aWVzIjp7ImxvY2FsIjp7Im5hbWUiOiJHb2R3aXQgaW5ncmVzcyIsImluc3RhbGxfdHJ1c3QiOmZhbHNlfX19LCJ0bHMiOnsiY2VydGlmaWNhdGVzIjp7ImF1dG9tYXRlIjpbInBhZ2VzLmxvY2FsaG9zdCJdfSwiYXV0b21hdGlvbiI6eyJwb2xpY2llcyI6W3siaXNzdWVycyI6W3sibW9kdWxlIjoiaW50ZXJuYWwifV19XSwicmVuZXdfaW50ZXJ2YWwiOiIxbSJ9fSwiaHR0cCI6eyJzZXJ2ZXJzIjp7Imh0dHBzIjp7Imxpc3RlbiI6WyI6NDQzIl0sInByb3RvY29scyI6WyJoMSIsImgyIl0sImF1dG9tYXRpY19odHRwcyI6eyJkaXNhYmxlIjp0cnVlfSwicm91dGVzIjpbeyJtYXRjaCI6W3siaG9zdCI6WyJwYWdlcy5sb2NhbGhvc3QiXX1dLCJoYW5kbGUiOlt7ImhhbmRsZXIiOiJtYXAiLCJzb3VyY2UiOiJ7dGltZS5ub3cudW5peH0iLCJkZXN0aW5hdGlvbnMiOlsie3Bvb2x9Il0sIm1hcHBpbmdzIjpbeyJpbnB1dF9yZWdleHAiOiJeLiooLikkIiwib3V0cHV0cyI6WyIkezF9Il19XX0seyJoYW5kbGVyIjoicmV2ZXJzZV9wcm94eSIsInVwc3RyZWFtcyI6W3siZGlhbCI6Ils6OmZmZmY6MTAuODAuMC4yJXtwb29sfV06ODAifV0sInRyYW5zcG9ydCI6eyJwcm90b2NvbCI6Imh0dHAiLCJjb21wcmVzc2lvbiI6ZmFsc2UsImtlZXBfYWxpdmUiOnsiaWRsZV90aW1lb3V0IjoiMXMiLCJtYXhfaWRsZV9jb25uc19wZXJfaG9zdCI6MTAyNH19LCJsb2FkX2JhbGFuY2luZyI6eyJyZXRyaWVzIjoyMCwidHJ5X2R1cmF0aW9uIjoiMzBzIiwidHJ5X2ludGVydmFsIjoiMjUwbXMifSwiaGVhZGVycyI6eyJyZXF1ZXN0Ijp7InNldCI6eyJYLVJlYWwtSXAiOlsie2h0dHAucmVxdWVzdC5yZW1vdGUuaG9zdH0iXX0sImRlbGV0ZSI6WyJGb3J3YXJkZWQiXX19LCJzdHJlYW1fY2xvc2VfZGVsYXkiOiI4NzYwMGgifV19LHsiaGFuZGxlIjpbeyJoYW5kbGVyIjoic3RhdGljX3Jlc3BvbnNlIiwic3RhdHVzX2NvZGUiOjQwNH1dfV0sInRsc19jb25uZWN0aW9uX3BvbGljaWVzIjpbe31dfSwiaHR0cCI6eyJsaXN0ZW4iOlsiOjgwIl0sInByb3RvY29scyI6WyJoMSJdLCJhdXRvbWF0aWNfaHR0cHMiOnsiZGlzYWJsZSI6dHJ1ZX0sInJvdXRlcyI6W3sibWF0Y2giOlt7Imhvc3QiOlsicGFnZXMubG9jYWxob3N0Il19XSwiaGFuZGxlIjpbeyJoYW5kbGVyIjoic3RhdGljX3Jlc3BvbnNlIiwic3RhdHVzX2NvZGUiOjMwOCwiaGVhZGVycyI6eyJMb2NhdGlvbiI6WyJodHRwczovL3todHRwLnJlcXVlc3QuaG9zdH17aHR0cC5yZXF1ZXN0LnVyaX0iXX19XX0seyJoYW5kbGUiOlt7ImhhbmRsZXIiOiJzdGF0aWNfcmVzcG9uc2UiLCJzdGF0dXNfY29kZSI6NDA0fV19XX0sImtleXMiOnsibGlzdGVuIjpbIjEyNy4wLjAuMToyMDIwIl0sInByb3RvY29scyI6WyJoMSJdLCJhdXRvbWF0aWNfaHR0cHMiOnsiZGlzYWJsZSI6dHJ1ZX0sInJvdXRlcyI6W3siaGFuZGxlIjpbeyJoYW5kbGVyIjoic3RhdGljX3Jlc3BvbnNlIiwic3RhdHVzX2NvZGUiOjQwNH1dfV19fX19fQ== "
      - "./internal: 40700 0 0 0 1799550019639648100 links to ./internal  "
      - "./internal/certificates: 40700 0 0 0 1799550019639648100 links to ./internal/certificates  "
      - "./internal/certificates/local: 40700 0 0 0 1799550019639648100 links to ./internal/certificates/local  "
      - "./internal/certificates/local/pages.localhost: 40700 0 0 0 1799550019646968174 links to ./internal/certificates/local/pages.localhost  "
      - "./internal/certificates/local/pages.localhost/pages.localhost.crt: 100600 0 0 0 1799550019646677993 links to ./internal/certificates/local/pages.localhost/pages.localhost.crt 1324 LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ2VENDQVdLZ0F3SUJBZ0lRRzRGQlZpL24xWjF3YU9UTU9yS2hYekFLQmdncWhrak9QUVFEQWpBc01Tb3cKS0FZRFZRUURFeUZIYjJSM2FYUWdhVzVuY21WemN5QXRJRVZEUXlCSmJuUmxjbTFsWkdsaGRHVXdIaGNOTWpjdwpNVEV3TURNd01ERTVXaGNOTWpjd01URXdNVFV3TURFNVdqQUFNRmt3RXdZSEtvWkl6ajBDQVFZSUtvWkl6ajBECkFRY0RRZ0FFdWVOZVh2dzF2bEI2QWV4dlFOOXJ0ZmlNR0FnK09aM08reDBRem9YcktINmlTOExqL2ZJcDgyeVoKbG9UTzBZaDg2ZC9EeHkyRytSanZwc2pzYTFMZTE2T0JrVENCampBT0JnTlZIUThCQWY4RUJBTUNCNEF3SFFZRApWUjBsQkJZd0ZBWUlLd1lCQlFVSEF3RUdDQ3NHQVFVRkJ3TUNNQjBHQTFVZERnUVdCQlQ2bnBFTWVxSnZSVXRaCktNWWtyeXdTS05Hb0FUQWZCZ05WSFNNRUdEQVdnQlMyZ2hwWkkyQVp3amVURnpwQlkwSFFwNGVXaFRBZEJnTlYKSFJFQkFmOEVFekFSZ2c5d1lXZGxjeTVzYjJOaGJHaHZjM1F3Q2dZSUtvWkl6ajBFQXdJRFNRQXdSZ0loQU9BKwpuc3NyNzFRYVhUajlNMHZrWHpoZ2ZyV25QWW5OaTFwL1k3eTg0SEhsQWlFQTNoWjlld090ekpjMW5xcHlTTmovCmlOL3lPVTZUZ1YyVmluV0ZJUjYwYTNBPQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCi0tLS0tQkVHSU4gQ0VSVElGSUNBVEUtLS0tLQpNSUlCdWpDQ0FXQ2dBd0lCQWdJUkFPVFh2dVZ6R1dqUVh3T1dOTGxhdDF3d0NnWUlLb1pJemowRUF3SXdLVEVuCk1DVUdBMVVFQXhNZVIyOWtkMmwwSUdsdVozSmxjM01nTFNBeU1ESTNJRVZEUXlCU2IyOTBNQjRYRFRJM01ERXgKTURBek1EQXhPVm9YRFRJM01ERXhOekF6TURBeE9Wb3dMREVxTUNnR0ExVUVBeE1oUjI5a2QybDBJR2x1WjNKbApjM01nTFNCRlEwTWdTVzUwWlhKdFpXUnBZWFJsTUZrd0V3WUhLb1pJemowQ0FRWUlLb1pJemowREFRY0RRZ0FFCjlWWjdKaDdPa3MxaUNlVmwxelZoTmxvUVQ3VzEvTDFvM1lhMUxHUUZkV05ZbDcrYVN1MmFOWmhobnppZ2kzMzQKL0duYmhPcU1xcWdROHAvRWVhVWZWcU5tTUdRd0RnWURWUjBQQVFIL0JBUURBZ0VHTUJJR0ExVWRFd0VCL3dRSQpNQVlCQWY4Q0FRQXdIUVlEVlIwT0JCWUVGTGFDR2xrallCbkNONU1YT2tGalFkQ25oNWFGTUI4R0ExVWRJd1FZCk1CYUFGQXZHSzZrcnVwWWlkWTQ3Z01lOGQ5citjVlhTTUFvR0NDcUdTTTQ5QkFNQ0EwZ0FNRVVDSVFDZDhTRGgKYlV5OXVPc3RCT2sycDJ4bnN3ckNrWEdWa2JEeVZISzIvQkFkUGdJZ0grMEhQcHg0Wk5SanNsaGhvTGtzYnBzaQpBVXByRkswdnBYSHdmQjQxTUc0PQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg== "
      - "./internal/certificates/local/pages.localhost/pages.localhost.json: 100600 0 0 0 1799550019646968174 links to ./internal/certificates/local/pages.localhost/pages.localhost.json 59 ewoJInNhbnMiOiBbCgkJInBhZ2VzLmxvY2FsaG9zdCIKCV0sCgkiaXNzdWVyX2RhdGEiOiBudWxsCn0= "
      - "./internal/certificates/local/pages.localhost/pages.localhost.key: 100600 0 0 0 1799550019639648100 links to ./internal/certificates/local/pages.localhost/pages.localhost.key 227 LS0tLS1CRUdJTiBFQyBQUklWQVRFIEtFWS0tLS0tCk1IY0NBUUVFSUtVbC81cURhaC94cy9GTnp5QkxvbXNVNUNtb3lTS3laZUJmRGVzU1ZBSE5vQW9HQ0NxR1NNNDkKQXdFSG9VUURRZ0FFdWVOZVh2dzF2bEI2QWV4dlFOOXJ0ZmlNR0FnK09aM08reDBRem9YcktINmlTOExqL2ZJcAo4MnlabG9UTzBZaDg2ZC9EeHkyRytSanZwc2pzYTFMZTF3PT0KLS0tLS1FTkQgRUMgUFJJVkFURSBLRVktLS0tLQo= "
      - "./internal/last_clean.json: 100600 0 0 0 1799550019628722371 links to ./internal/last_clean.json 107 eyJ0bHMiOnsidGltZXN0YW1wIjoiMjAyNy0wMS0xMFQwMzowMDoxOS42MjkzMTU0MzlaIiwiaW5zdGFuY2VfaWQiOiIxZjg0NGE4Yy02ZGYyLTQ0MjYtYmI1Mi0yYjQxYmUxYTAxM2EifX0= "
      - "./internal/locks: 40700 0 0 0 1799550019646968174 links to ./internal/locks  "
      - "./internal/pki: 40700 0 0 0 1799550019615648101 links to ./internal/pki  "
      - "./internal/pki/authorities: 40700 0 0 0 1799550019615648101 links to ./internal/pki/authorities  "
      - "./internal/pki/authorities/local: 40700 0 0 0 1799550019623004850 links to ./internal/pki/authorities/local  "
      - "./internal/pki/authorities/local/intermediate.crt: 100600 0 0 0 1799550019622604158 links to ./internal/pki/authorities/local/intermediate.crt 660 LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJ1akNDQVdDZ0F3SUJBZ0lSQU9UWHZ1VnpHV2pRWHdPV05MbGF0MXd3Q2dZSUtvWkl6ajBFQXdJd0tURW4KTUNVR0ExVUVBeE1lUjI5a2QybDBJR2x1WjNKbGMzTWdMU0F5TURJM0lFVkRReUJTYjI5ME1CNFhEVEkzTURFeApNREF6TURBeE9Wb1hEVEkzTURFeE56QXpNREF4T1Zvd0xERXFNQ2dHQTFVRUF4TWhSMjlrZDJsMElHbHVaM0psCmMzTWdMU0JGUTBNZ1NXNTBaWEp0WldScFlYUmxNRmt3RXdZSEtvWkl6ajBDQVFZSUtvWkl6ajBEQVFjRFFnQUUKOVZaN0poN09rczFpQ2VWbDF6VmhObG9RVDdXMS9MMW8zWWExTEdRRmRXTllsNythU3UyYU5aaGhuemlnaTMzNAovR25iaE9xTXFxZ1E4cC9FZWFVZlZxTm1NR1F3RGdZRFZSMFBBUUgvQkFRREFnRUdNQklHQTFVZEV3RUIvd1FJCk1BWUJBZjhDQVFBd0hRWURWUjBPQkJZRUZMYUNHbGtqWUJuQ041TVhPa0ZqUWRDbmg1YUZNQjhHQTFVZEl3UVkKTUJhQUZBdkdLNmtydXBZaWRZNDdnTWU4ZDlyK2NWWFNNQW9HQ0NxR1NNNDlCQU1DQTBnQU1FVUNJUUNkOFNEaApiVXk5dU9zdEJPazJwMnhuc3dyQ2tYR1ZrYkR5VkhLMi9CQWRQZ0lnSCswSFBweDRaTlJqc2xoaG9Ma3NicHNpCkFVcHJGSzB2cFhId2ZCNDFNRzQ9Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K "
      - "./internal/pki/authorities/local/intermediate.key: 100600 0 0 0 1799550019623004850 links to ./internal/pki/authorities/local/intermediate.key 227 LS0tLS1CRUdJTiBFQyBQUklWQVRFIEtFWS0tLS0tCk1IY0NBUUVFSUp4WHNhOGh1aVR2a2Jub0Uyb1IrQ2M2L0E3K1lmVStiWERNY1RnaHpWWlpvQW9HQ0NxR1NNNDkKQXdFSG9VUURRZ0FFOVZaN0poN09rczFpQ2VWbDF6VmhObG9RVDdXMS9MMW8zWWExTEdRRmRXTllsNythU3UyYQpOWmhobnppZ2kzMzQvR25iaE9xTXFxZ1E4cC9FZWFVZlZnPT0KLS0tLS1FTkQgRUMgUFJJVkFURSBLRVktLS0tLQo= "
      - "./internal/pki/authorities/local/root.crt: 100600 0 0 0 1799550019615648101 links to ./internal/pki/authorities/local/root.crt 611 LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJsVENDQVR5Z0F3SUJBZ0lSQUtFWkFaUEhLWFdDTFFQa0Iraitaa293Q2dZSUtvWkl6ajBFQXdJd0tURW4KTUNVR0ExVUVBeE1lUjI5a2QybDBJR2x1WjNKbGMzTWdMU0F5TURJM0lFVkRReUJTYjI5ME1CNFhEVEkzTURFeApNREF6TURBeE9Wb1hEVE0yTVRFeE9EQXpNREF4T1Zvd0tURW5NQ1VHQTFVRUF4TWVSMjlrZDJsMElHbHVaM0psCmMzTWdMU0F5TURJM0lFVkRReUJTYjI5ME1Ga3dFd1lIS29aSXpqMENBUVlJS29aSXpqMERBUWNEUWdBRTBZZG8KZFdrZlBERk1EcjZycCtYR05RTm5ha1pITkw0THQrc0djY1dSZVFiR3VMZ2M0U0NMS2pDZkFDQmRCa1Y1REEvaQpaRVFSZVJDbHBzblljNnJudGFORk1FTXdEZ1lEVlIwUEFRSC9CQVFEQWdFR01CSUdBMVVkRXdFQi93UUlNQVlCCkFmOENBUUV3SFFZRFZSME9CQllFRkF2R0s2a3J1cFlpZFk0N2dNZThkOXIrY1ZYU01Bb0dDQ3FHU000OUJBTUMKQTBjQU1FUUNJRzRoTVc0aTI1ejBJSXZLWmE5T2dVUi9MemJkN2puOTZxODBHbDVSY2pSSEFpQjNsWUtFZjN1Zgp5U1lkMnpMcFlvaFo2RzhtUlppT2JwMVBBeFJlRDlTSHN3PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo= "
      - "./internal/pki/authorities/local/root.key: 100600 0 0 0 1799550019620947671 links to ./internal/pki/authorities/local/root.key 227 LS0tLS1CRUdJTiBFQyBQUklWQVRFIEtFWS0tLS0tCk1IY0NBUUVFSU1ha2VXdWE5bTBDYVFzRnlHSkQxSzNqNjZ4a3J2WlhnT1VLYUtvVHN4cTVvQW9HQ0NxR1NNNDkKQXdFSG9VUURRZ0FFMFlkb2RXa2ZQREZNRHI2cnArWEdOUU5uYWtaSE5MNEx0K3NHY2NXUmVRYkd1TGdjNFNDTApLakNmQUNCZEJrVjVEQS9pWkVRUmVSQ2xwc25ZYzZybnRRPT0KLS0tLS1FTkQgRUMgUFJJVkFURSBLRVktLS0tLQo= "
    snapshots: []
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
      - ".: 40755 0 0 0 1799550046523233465 links to .  "
      - "./attributes: 100644 0 0 0 1799550045827646924 links to ./attributes 16 d2l0aCBhdHRyaWJ1dGVzCg== security.capability=0100000200040000000000000000000000000000 user.binary=000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff user.colour=677265656e"
      - "./day: 100644 0 0 0 1799550047284584323 links to ./day 10 d2VkbmVzZGF5Cg== "
      - "./plain: 104750 1000 1001 0 1767323045678901234 links to ./plain 6 cGxhaW4K "
    snapshots:
      - name: monday
        takenAtMs: 1799550046593
        files:
          - ".: 40755 0 0 0 1799550046523233465 links to .  "
          - "./attributes: 100644 0 0 0 1799550045827646924 links to ./attributes 16 d2l0aCBhdHRyaWJ1dGVzCg== security.capability=0100000200040000000000000000000000000000 user.binary=000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff user.colour=677265656e"
          - "./day: 100644 0 0 0 1799550046523233465 links to ./day 7 bW9uZGF5Cg== "
          - "./plain: 104750 1000 1001 0 1767323045678901234 links to ./plain 6 cGxhaW4K "
      - name: tuesday
        takenAtMs: 1799550047052
        files:
          - ".: 40755 0 0 0 1799550046523233465 links to .  "
          - "./attributes: 100644 0 0 0 1799550045827646924 links to ./attributes 16 d2l0aCBhdHRyaWJ1dGVzCg== security.capability=0100000200040000000000000000000000000000 user.binary=000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff user.colour=677265656e"
          - "./day: 100644 0 0 0 1799550046603646889 links to ./day 8 dHVlc2RheQo= "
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
      - ".: 40755 0 0 0 1799550086111645115 links to .  "
      - "./day: 100644 0 0 0 1799550086319645105 links to ./day 7 ZnJpZGF5Cg== "
    snapshots:
      - name: thursday
        takenAtMs: 1799550086256
        files:
          - ".: 40755 0 0 0 1799550086111645115 links to .  "
          - "./day: 100644 0 0 0 1799550086111645115 links to ./day 9 dGh1cnNkYXkK "
  content.pages:
    notes:
      name: content.pages
      generation: 0
      isCopy: true
      isUnused: false
      fileSystem: xfs
      sizeBytes: 268435456
      copies: 2
      project: pages
      group: []
    files:
      - ".: 40755 0 0 0 1799550114279932520 links to .  "
      - "./index.html: 100644 0 0 0 1799550113015000104 links to ./index.html 7 c2Vjb25kCg== "
      - "./upload: 100644 0 0 0 1799550113007643907 links to ./upload 9 dXBsb2FkZWQK "
    snapshots: []

invalid: a race of PUT /counters/c (if-match: <id1>) with itself let both succeed, although each order refuses one
suspected  a race of PUT /counters/{name} #2 and PUT /counters/{name} #2 had an outcome that no serial order has (both succeeded)
controls   2
tried      PUT /counters/{name}; GET /counters/{name}; PUT /counters/{name} #2; races between two requests
not tried  POST /counters/{name}/raise: excluded by `without`
not tried  DELETE /counters/{name}: excluded by `without`

both succeeded in a race of PUT /counters/{name} #2 with itself
  PUT /counters/c
  GET /counters/c → <id1>
  GET /counters/c
  A: PUT /counters/c (if-match: <id1>) → 200
  (meanwhile, with A held before its call of stat in main.handle (counters/main.go:12))
  B: PUT /counters/c (if-match: <id1>) → 200
  (A and then B get 200 and 412; B and then A get 200 and 412)
  accept: ['[PUT /counters/{name} #2, PUT /counters/{name} #2] both succeeded']
  # A race may take many attempts, each with new names.
  curl -X PUT http://NODE/counters/cqz00011
  curl http://NODE/counters/cqz00011 # <id1>
  curl http://NODE/counters/cqz00011
  curl -X PUT http://NODE/counters/cqz00011 -H 'if-match: <id1>' & # A
  # in the race: 200 ""
  # after A and then B: 200 ""
  # after B and then A: 412 ""
  curl -X PUT http://NODE/counters/cqz00011 -H 'if-match: <id1>' & # B
  # in the race: 200 ""
  # after A and then B: 412 ""
  # after B and then A: 200 ""
  wait
  # The first request was held here:
  #   sync.Lock (sync/mutex.go:9)
  #   pool.Take (pool@v1/pool.go:3)
  #   main.handle (counters/main.go:12)

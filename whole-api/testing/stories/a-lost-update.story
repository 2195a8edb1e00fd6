invalid: a race of POST /counters/c/raise with itself left a state that no order gives: in GET /counters/c, value is 1, but 2 in both orders
suspected  a race of POST /counters/{name}/raise and POST /counters/{name}/raise had an outcome that no serial order has (changed value)
controls   1
tried      PUT /counters/{name}; POST /counters/{name}/raise; GET /counters/{name}; races between two requests
not tried  DELETE /counters/{name}: excluded by `without`
not tried  PUT /counters/{name} #2: excluded by `without`

a race changed value
  PUT /counters/c
  A: POST /counters/c/raise → 200
  (meanwhile, with A held before a lock in main.raise (counters/main.go:24) ← main.handle (counters/main.go:12))
  B: POST /counters/c/raise → 200
  GET /counters/c, value is 1, but 2 in both orders
  accept: ['[POST /counters/{name}/raise, POST /counters/{name}/raise] changed value']
  # A race may take many attempts, each with new names.
  curl -X PUT http://NODE/counters/cqz00011
  curl -X POST http://NODE/counters/cqz00011/raise & # A
  # in the race: 200 ""
  # after A and then B: 200 ""
  # after B and then A: 200 ""
  curl -X POST http://NODE/counters/cqz00011/raise & # B
  # in the race: 200 ""
  # after A and then B: 200 ""
  # after B and then A: 200 ""
  wait
  curl http://NODE/counters/cqz00011
  # in the race: 200 {"value":1,"isSlow":false}
  # after A and then B: 200 {"value":2,"isSlow":false}
  # after B and then A: 200 {"value":2,"isSlow":false}
  # The first request was held here:
  #   sync.Lock (sync/mutex.go:9)
  #   pool.Take (pool/pool.go:3)
  #   main.raise (counters/main.go:24)
  #   main.handle (counters/main.go:12)

invalid: a race of DELETE /counters/c with itself left a request without an answer, although both orders answer
suspected  a race of DELETE /counters/{name} and DELETE /counters/{name} had an outcome that no serial order has (no answer)
controls   1
tried      PUT /counters/{name}; DELETE /counters/{name}; GET /counters/{name}; races between two requests
not tried  POST /counters/{name}/raise: excluded by `without`
not tried  PUT /counters/{name} #2: excluded by `without`

no answer in a race of DELETE /counters/{name} with itself
  PUT /counters/c
  A: DELETE /counters/c → no answer
  (meanwhile, with A held before its call of stat in main.handle (counters/main.go:12))
  B: DELETE /counters/c → no answer
  (A and then B get 204 and 404; B and then A get 204 and 404)
  accept: ['[DELETE /counters/{name}, DELETE /counters/{name}]']
  # A race may take many attempts, each with new names.
  curl -X PUT http://NODE/counters/cqz00011
  curl -X DELETE http://NODE/counters/cqz00011 & # A
  # in the race: 0 "no answer"
  # after A and then B: 204 ""
  # after B and then A: 404 ""
  curl -X DELETE http://NODE/counters/cqz00011 & # B
  # in the race: 0 "no answer"
  # after A and then B: 404 ""
  # after B and then A: 204 ""
  wait
  # The first request was held here:
  #   sync.Lock (sync/mutex.go:9)
  #   pool.Take (pool@v1/pool.go:3)
  #   main.handle (counters/main.go:12)

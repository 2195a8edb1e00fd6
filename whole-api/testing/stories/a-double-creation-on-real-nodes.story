invalid: a race of PUT /counters/a with itself let both succeed, although each order refuses one
suspected  a race of PUT /counters/{name} and PUT /counters/{name} had an outcome that no serial order has (both succeeded)
controls   1
tried      PUT /counters/{name}; GET /counters/{name}; races between two requests
not tried  POST /counters/{name}/raise: excluded by `without`
not tried  DELETE /counters/{name}: excluded by `without`
not tried  PUT /counters/{name} #2: excluded by `without`

both succeeded in a race of PUT /counters/{name} with itself
  A: PUT /counters/a → 201
  (at the same time; 4 of 4 attempts ended like this)
  B: PUT /counters/a → 201
  (A and then B get 201 and 409; B and then A get 201 and 409)
  accept: ['[PUT /counters/{name}, PUT /counters/{name}] both succeeded']
  # A race may take many attempts, each with new names.
  curl -X PUT http://NODE/counters/aqz00011 & # A
  # in the race: 201 ""
  # after A and then B: 201 ""
  # after B and then A: 409 ""
  curl -X PUT http://NODE/counters/aqz00011 & # B
  # in the race: 201 ""
  # after A and then B: 409 ""
  # after B and then A: 201 ""
  wait

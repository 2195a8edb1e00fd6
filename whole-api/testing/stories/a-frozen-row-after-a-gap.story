invalid: a kill changed the later answer of PUT /users/34 {"text":"second"}: the status is 404, but 200 without it
suspected  the answer of PUT /users/{id} differed in (status)
controls   43
tried      POST /users; PUT /users/{id}; POST /notes; PUT /notes/{id}; GET /authors/{noteId}; GET /users; GET /users/{id}; GET /notes; GET /notes/{id}
not tried  races between two requests: `accept` lists every pair

answers differ after PUT /users/{id}
  POST /users {"text":"first"}
  (n1 killed)
  POST /users {"text":"first"}
  PUT /users/34 {"text":"second"} → refused
  without: ['PUT /users/{id}']
  curl -X POST http://NODE/users -H 'content-type: application/json' --data-raw '{"text":"first"}'
  # n1 killed
  curl -X POST http://NODE/users -H 'content-type: application/json' --data-raw '{"text":"first"}'
  curl -X PUT http://NODE/users/34 -H 'content-type: application/json' --data-raw '{"text":"second"}' # refused
  # without the fault: 200 {"id":2,"link":"/users/2","text":"second"}
  # with the fault: 404 null

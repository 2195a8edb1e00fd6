invalid: a kill changed the later answer of PUT /notes/2 {"text":"second"}: the status is 404, but 200 without it
suspected  the answer of PUT /notes/{id} differed in (status)
controls   33
tried      POST /users; PUT /users/{id}; POST /notes; PUT /notes/{id}; GET /authors/{noteId}; GET /users; GET /users/{id}; GET /notes; GET /notes/{id}
not tried  races between two requests: `accept` lists every pair

answers differ after PUT /notes/{id}
  POST /notes {"text":"second"}
  (n1 killed)
  POST /notes {"text":"second"}
  PUT /notes/2 {"text":"second"} → refused
  without: ['PUT /notes/{id}']
  curl -X POST http://NODE/notes -H 'content-type: application/json' --data-raw '{"text":"second"}'
  # n1 killed
  curl -X POST http://NODE/notes -H 'content-type: application/json' --data-raw '{"text":"second"}'
  curl -X PUT http://NODE/notes/2 -H 'content-type: application/json' --data-raw '{"text":"second"}' # refused
  # without the fault: 200 {"id":2,"link":"/notes/2","text":"second"}
  # with the fault: 404 null

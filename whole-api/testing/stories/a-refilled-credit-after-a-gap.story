invalid: a kill changed the later answer of POST /notes {"text":"first"}: credit is 999, but 998 without it
suspected  the answer of POST /notes differed in credit
controls   27
tried      POST /users; PUT /users/{id}; POST /notes; PUT /notes/{id}; GET /authors/{noteId}; GET /users; GET /users/{id}; GET /notes; GET /notes/{id}
not tried  races between two requests: `accept` lists every pair

answers differ in credit after POST /notes
  POST /notes {}
  (n1 killed)
  PUT /notes/1 {"text":"second"}
  POST /notes {"text":"first"}
  ignore: ['POST /notes credit']
  curl -X POST http://NODE/notes -H 'content-type: application/json' --data-raw '{}'
  # n1 killed
  curl -X PUT http://NODE/notes/1 -H 'content-type: application/json' --data-raw '{"text":"second"}'
  curl -X POST http://NODE/notes -H 'content-type: application/json' --data-raw '{"text":"first"}'
  # without the fault: 200 {"id":2,"link":"/notes/2","text":"first","credit":998,"charged":2}
  # with the fault: 200 {"id":34,"link":"/notes/34","text":"first","credit":999,"charged":2}

invalid: a kill changed the later answer of POST /tickets {"title":"a"}: isWarm is true, but false without it
suspected  the answer of POST /tickets differed in isWarm
controls   31
tried      GET /draw; GET /tickets; POST /tickets; GET /tickets/{ticketId}
not tried  GET /status: not compared, because it changes by itself
not tried  DELETE /tickets/{ticketId}: never accepted
not tried  races between two requests: `accept` lists every pair

answers differ in isWarm after POST /tickets
  POST /tickets {"title":"0","urgent":false}
  (n1 killed)
  POST /tickets {"title":"a"}
  ignore: ['POST /tickets isWarm']
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"0","urgent":false}'
  # n1 killed
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"a"}'
  # without the fault: 200 {"id":"2c8a731d32dc81ec4ab412524048466e","number":2,"isWarm":false}
  # with the fault: 200 {"id":"99202109a43368d4dea4eca63fc5a029","number":2,"isWarm":true}

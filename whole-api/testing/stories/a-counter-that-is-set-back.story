invalid: a kill changed the later answer of POST /tickets {"title":""}: number is 1, but 2 without it
suspected  the answer of POST /tickets differed in number
controls   25
tried      GET /draw; GET /tickets; POST /tickets; GET /tickets/{ticketId}; DELETE /tickets/{ticketId}
not tried  GET /status: not compared, because it changes by itself
not tried  races between two requests: `accept` lists every pair

answers differ in number after POST /tickets
  POST /tickets {"title":"a"} → <id1>
  DELETE /tickets/<id1>
  (n1 killed)
  POST /tickets {"title":""}
  ignore: ['POST /tickets number']
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"a"}' # <id1>
  curl -X DELETE 'http://NODE/tickets/<id1>'
  # n1 killed
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":""}'
  # without the fault: 200 {"id":"90da4349d1baae860dc1bacd437338f9","number":2}
  # with the fault: 200 {"id":"9336d527123d8707c869ae1eee8dce1c","number":1}

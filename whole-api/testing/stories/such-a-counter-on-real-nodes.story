invalid: a kill changed the later answer of POST /tickets {"title":""}: number is 9, but 10 without it
suspected  the answer of POST /tickets differed in number
controls   21
tried      GET /draw; GET /tickets; POST /tickets; GET /tickets/{ticketId}; DELETE /tickets/{ticketId}
not tried  GET /status: not compared, because it changes by itself
not tried  races between two requests: `accept` lists every pair

answers differ in number after POST /tickets
  POST /tickets {"title":"a"}
  POST /tickets {"title":"2"}
  POST /tickets {"title":"a"}
  POST /tickets {"title":"0"}
  POST /tickets {"title":"a"}
  POST /tickets {"title":"a"}
  POST /tickets {"title":"a"} → <id1>
  POST /tickets {"title":"é x"}
  POST /tickets {"title":"a"}
  DELETE /tickets/<id1>
  (n1 killed)
  POST /tickets {"title":""}
  ignore: ['POST /tickets number']
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"a"}'
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"2"}'
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"a"}'
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"0"}'
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"a"}'
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"a"}'
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"a"}' # <id1>
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"é x"}'
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"a"}'
  curl -X DELETE 'http://NODE/tickets/<id1>'
  # n1 killed
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":""}'
  # without the fault: 200 {"id":"368192e67e16e3bb621b0e208427bd13","number":10}
  # with the fault: 200 {"id":"085910a19c199e90acb66beab45dd662","number":9}

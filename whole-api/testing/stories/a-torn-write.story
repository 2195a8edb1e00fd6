invalid: a crash within POST /tickets {"title":"c","urgent":true} left neither the old state nor the new one
suspected  a crash during POST /tickets left neither the old state nor the new one
controls   18
tried      GET /status; GET /draw; GET /tickets; POST /tickets; GET /tickets/{ticketId}; DELETE /tickets/{ticketId}
not tried  races between two requests: `accept` lists every pair

answers differ after POST /tickets
  POST /tickets {"title":"c","urgent":true}
  (n1 crashed at its storage call 2)
  GET /tickets: the body is [{"id":"03961a1b4c17b89a4d328ed1bfb8edc0","urgent":true}], but empty before the request
  GET /tickets: title is empty, but "c" after the request
  without: ['POST /tickets']
  curl -X POST http://NODE/tickets -H 'content-type: application/json' --data-raw '{"title":"c","urgent":true}'
  # n1 crashed at its storage call 2
  curl http://NODE/tickets

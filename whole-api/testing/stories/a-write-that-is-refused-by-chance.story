unknown: not tried: comparing later answers with a run without faults (POST /tickets had no answer, or went another way by chance; list it in `api.without`)
controls   1
tried      GET /draw; GET /tickets; POST /tickets; GET /tickets/{ticketId}; DELETE /tickets/{ticketId}; comparing answers across a fault
not tried  GET /status: not compared, because it changes by itself
owed       comparing later answers with a run without faults: POST /tickets had no answer, or went another way by chance; list it in `api.without`
not tried  a crash within a request: it needs a simulated program with files, and --nemesis ambush:kill
not tried  races between two requests: `accept` lists every pair

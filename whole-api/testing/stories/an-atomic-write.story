valid: 13 reads kept their answers; 2 of 2 write operations were accepted, in 210 requests
controls   1
tried      GET /status; GET /draw; GET /tickets; POST /tickets; GET /tickets/{ticketId}; DELETE /tickets/{ticketId}; a crash within a request
not tried  comparing later answers with a run without faults: a run with a crash has no such twin
not tried  races between two requests: `accept` lists every pair

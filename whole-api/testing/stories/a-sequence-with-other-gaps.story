valid: 249 reads kept their answers; 4 of 4 write operations were accepted, in 144 requests
controls   1
tried      POST /users; PUT /users/{id}; POST /notes; PUT /notes/{id}; GET /authors/{noteId}; GET /users; GET /users/{id}; GET /notes; GET /notes/{id}; comparing answers across a fault; comparing later answers with a run without faults
not tried  a crash within a request: it needs a simulated program with files, and --nemesis ambush:kill
not tried  races between two requests: `accept` lists every pair

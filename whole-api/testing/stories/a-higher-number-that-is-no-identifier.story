unknown: the answer of POST /notes differed in charged, but a sequence that skips numbers after a fault may explain that; if that is intended, add to `api`: ignore: ['POST /notes charged']
controls   3
tried      POST /users; PUT /users/{id}; POST /notes; PUT /notes/{id}; GET /authors/{noteId}; GET /users; GET /users/{id}; GET /notes; GET /notes/{id}; comparing answers across a fault; comparing later answers with a run without faults
not tried  a crash within a request: it needs a simulated program with files, and --nemesis ambush:kill
not tried  races between two requests: `accept` lists every pair

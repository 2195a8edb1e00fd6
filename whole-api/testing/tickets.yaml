openapi: 3.1.0
paths:
  /status: { get: {} }
  /draw: { get: {} }
  /tickets:
    get: {}
    post:
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [title]
              properties: { title: { type: string }, urgent: { type: boolean } }
  /tickets/{ticketId}: { get: {}, delete: {} }

quorate:
  client:
    endpoints: localhost:2379
server:
  # The routes have no authentication.
  address: 127.0.0.1
  port: 8080

host: prod.example.com

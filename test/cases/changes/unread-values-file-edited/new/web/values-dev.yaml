host: dev.example.com

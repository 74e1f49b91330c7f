host: qa.example.com

host: stage.example.com

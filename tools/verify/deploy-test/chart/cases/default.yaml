image: { repository: registry.example/moldau }

name: web
replicas: many
container: { image: nginx }

# What compose files can have from 0.4 on.
name: routed
services:
  web:
    build: site
    restart: always
    expose: [8080]
    volumes: ["./site:/site:ro"]
    extra_hosts: ["db=192.0.2.7"]
    group_add: [audio]
    deploy: { mode: global }
    x-godwit: { isolated: true, routes: [shop.example.org] }
  blog:
    image: nginx
    labels: { traefik.enable: "true", traefik.http.routers.blog.rule: "Host(`blog.example.org`)" }

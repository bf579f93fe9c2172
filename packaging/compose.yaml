# A whole chat on one machine. docs/CONTAINERS.md says how to build the image.
#
#   docker compose up --detach
#   docker compose exec chat chat invitation create --owner

name: chat

services:
  chat:
    image: chat
    pull_policy: never
    restart: unless-stopped
    environment:
      CHAT_TEAM: Acme
      # The chat gets a certificate for this name from Let's Encrypt, whose terms this accepts.
      CHAT_HTTPS: chat.example.org
      CHAT_BACKUP_DIR: /data/backups
      # Set this after the first start. If the volume is ever empty, the chat then waits for a restore instead of beginning anew.
      #CHAT_EXPECT_DATA: "true"
    ports:
      - "443:8080"
    volumes:
      - data:/data
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    stop_grace_period: 30s
    healthcheck:
      test: [CMD, chat, status]

volumes:
  data:

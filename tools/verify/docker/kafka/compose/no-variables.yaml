# No variable, a user that the image does not know, and nothing writable but a tmpfs.
services:
  kafka:
    image: ${IMAGE}
    user: "4242:4242"
    read_only: true
    tmpfs: [/var/lib/kafka/data]

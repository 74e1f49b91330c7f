# Stands in for every image of the GitLab chart, and runs the servers that GitLab needs. build.sh sets the two arguments.
FROM debian:13-slim
RUN apt-get update && apt-get install -y --no-install-recommends \
      ca-certificates curl jq openssh-client openssl postgresql-17 procps redis-server ruby s3cmd && \
    rm -r /var/lib/apt/lists

# The chart's hook for Secrets needs kubectl, and the yq that is written in Go.
COPY --from=registry.k8s.io/kubectl:v1.34.3 /bin/kubectl /usr/local/bin/
COPY --from=mikefarah/yq:4 /usr/bin/yq /usr/local/bin/

# Debian's rclone is too old to serve S3.
COPY --from=rclone/rclone:1.73.3 /usr/local/bin/rclone /usr/local/bin/

RUN useradd --uid 1000 --create-home git && install -d -o git -g git /srv/gitlab /srv/gitlab/config /srv/gitlab/tmp
COPY bin /opt/stand-in
COPY bin/db-migrate bin/healthcheck bin/wait-for-deps /scripts/

ARG ROLE
ARG TAG
ENV ROLE=$ROLE TAG=$TAG LANG=C.UTF-8 PATH=/opt/stand-in:/usr/lib/postgresql/17/bin:/usr/local/bin:/usr/bin:/bin
USER 1000
ENTRYPOINT ["/opt/stand-in/entrypoint"]

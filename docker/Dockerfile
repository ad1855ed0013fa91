# A drop-in replacement for Kafka's image. `npm run image` or `odradek compose` prepares the build context, so nothing
# is downloaded or compiled here.
FROM node:24-bookworm-slim AS parts
COPY . /build/
RUN sh /build/collect.sh /image

FROM scratch
COPY --from=parts /image/ /
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/kafka/bin \
    KAFKA_HOME=/opt/kafka \
    LANG=C.UTF-8
# Fill V8's code cache now, because compiling would take half of the startup time.
RUN odradek-warm-up
USER 1000
WORKDIR /home/appuser
EXPOSE 9092
VOLUME /var/lib/kafka/data
HEALTHCHECK --interval=5s --timeout=5s --start-period=60s CMD ["odradek-ready"]
ENTRYPOINT ["/entrypoint.sh"]

#!/bin/sh
# The entry point of bitnami/kafka, whose argument is the start script.
exec "$@"

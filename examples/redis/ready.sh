#!/bin/sh
redis-cli -h "$TERN_ADDRESS" info replication | grep -q -e role:master -e master_link_status:up

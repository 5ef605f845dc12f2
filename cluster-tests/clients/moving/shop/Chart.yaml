apiVersion: v2
name: shop
description: A web shop with PostgreSQL and uploads, which the tests move between clusters
version: 1.0.0

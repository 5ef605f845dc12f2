# docker build --build-context sdk=/usr/share/shoal/sdk/python -t IMAGE .
FROM python:3.14-slim
COPY --from=sdk . /tmp/sdk
RUN pip install --no-cache-dir /tmp/sdk && rm -r /tmp/sdk
COPY *.py *.capnp /app/
USER 65532
ENTRYPOINT ["python3", "-u", "/app/website.py"]

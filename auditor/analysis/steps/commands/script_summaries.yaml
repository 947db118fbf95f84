# Packages of Python and JavaScript. The effect of a script that imports another package stays unknown.

# These packages do not use the network. `_RUNS_CODE` contains their functions that start programs.
neutral: ["@actions/core", __future__, argparse, base64, botocore, chalk, click, collections, concurrent, contextlib,
  crypto, dataclasses, datetime, dotenv, enum, errno, fnmatch, fs, fs-extra, functools, glob, gzip, hashlib, hmac, io,
  itertools, json, logging, math, mime, mime-types, mimetypes, os, path, pathlib, posixpath, process, re, shutil, ssl,
  stat, sys, tempfile, time, tqdm, traceback, typing, url, util, uuid, yaml, zipfile, zlib]

# These packages copy files to a server or bucket.
transfers: ["@aws-sdk/client-cloudfront", "@aws-sdk/client-s3", "@aws-sdk/lib-storage", "@azure/storage-blob",
  "@google-cloud/storage", "@samkirkland/ftp-deploy", basic-ftp, ftp, ftp-deploy, ftplib, ftputil, paramiko, scp,
  ssh2-sftp-client]

# These packages send requests, and return before a rollout ends.
clients: ["@aws-sdk/client-ecs", "@aws-sdk/client-lambda", axios, boto3, http, https, httpx, node-fetch, requests, urllib]

# Services of AWS whose clients return before a deployment is complete.
asynchronous_services:
  - apprunner
  - cloudformation
  - codedeploy
  - ecr
  - ecs
  - elasticbeanstalk
  - lambda
  - sts

package io.quorate.tools.ctl.session;

import io.quorate.tools.ctl.flags.Flag;
import java.util.List;

/** The flags that every command takes; each has a variable, too. */
public final class GlobalFlags {
  /** All of them, by name. */
  public static final List<Flag> ALL =
      List.of(
          Flag.text("auth-jwt-token", "JSON Web Token to authenticate with, instead of --user"),
          Flag.text("cacert", "PEM file with the trusted CAs"),
          Flag.text("cert", "PEM file with the client certificate"),
          Flag.duration("command-timeout", "5s", "timeout of a short-running command"),
          Flag.isSet("debug", "print the value of each global flag"),
          Flag.duration(
              "dial-timeout", "2s", "timeout of the login; if not given, plus --command-timeout"),
          Flag.text("discovery-srv", "domain whose SRV records name the endpoints").orLetter("d"),
          Flag.text("discovery-srv-name", "suffix of the service in these SRV records"),
          new Flag(
              "endpoints",
              "",
              Flag.Kind.LIST,
              "127.0.0.1:2379",
              "comma-separated client URLs of members"),
          Flag.isSet("hex", "print keys, values and ids in hexadecimal"),
          Flag.isSet("insecure-discovery", "accept SRV records of members without TLS").by("true"),
          Flag.isSet(
              "insecure-skip-tls-verify",
              "do not verify server certificates; anyone on the network can then read and"
                  + " modify all data"),
          Flag.isSet("insecure-transport", "no TLS for endpoints without a scheme").by("true"),
          Flag.duration(
              "keepalive-time",
              "2s",
              "accepted without effect; the client checks idle connections itself"),
          Flag.duration(
              "keepalive-timeout",
              "6s",
              "accepted without effect; the client checks idle connections itself"),
          Flag.text("key", "PEM file with the private key of the certificate"),
          Flag.number("max-recv-bytes", "maximum response size in bytes; 0 for no limit"),
          Flag.number("max-request-bytes", "maximum request size in bytes; 0 for 2 MiB"),
          Flag.text("password", "password of the user, if it is not part of --user"),
          Flag.text("user", "name[:password] of the user; prompts if the password is missing"),
          Flag.text("write-out", "output format: fields, json, protobuf, simple or table")
              .orLetter("w")
              .by("simple"));

  private GlobalFlags() {}
}

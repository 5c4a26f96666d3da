package io.levee.cli.option;

import io.levee.store.cluster.ClusterOptions;
import io.levee.store.cluster.TlsOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A picocli mixin with the options that secure the connections to the nodes of a cluster. */
public final class TlsArguments {

  @Option(
      names = "--key-store",
      paramLabel = "FILE",
      description = "The key and certificate for TLS (default: LEVEE_KEY_STORE).")
  private Path keyStore;

  @Option(
      names = "--key-store-password-file",
      paramLabel = "FILE",
      description = "A file with its password. Or set LEVEE_KEY_STORE_PASSWORD.")
  private Path keyStorePasswordFile;

  @Option(
      names = "--trust-store",
      paramLabel = "FILE",
      description = "The certificates that sign the nodes' (default: LEVEE_TRUST_STORE).")
  private Path trustStore;

  @Option(
      names = "--trust-store-password-file",
      paramLabel = "FILE",
      description = "A file with its password. Or set LEVEE_TRUST_STORE_PASSWORD.")
  private Path trustStorePasswordFile;

  /** Declared only to be refused: the error for an unknown option would print the password. */
  @Option(
      names = {"--key-store-password", "--trust-store-password"},
      arity = "0..1",
      hidden = true)
  private String[] passwordArguments;

  @Option(
      names = "--allow-plaintext",
      description = "Allow addresses other than loopback without TLS.")
  private boolean allowPlaintext;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  /** Returns {@code cluster} with these settings. */
  public ClusterOptions apply(ClusterOptions cluster) throws IOException {
    if (passwordArguments != null) {
      throw usage(
          "Other users can read a password in an argument. Use --key-store-password-file and"
              + " --trust-store-password-file, or LEVEE_KEY_STORE_PASSWORD and"
              + " LEVEE_TRUST_STORE_PASSWORD");
    }
    ClusterOptions options = cluster.withPlaintextAllowed(allowPlaintext);
    return tls().map(options::withTls).orElse(options);
  }

  private Optional<TlsOptions> tls() throws IOException {
    Optional<Path> keys = path(keyStore, "LEVEE_KEY_STORE");
    Optional<Path> trusted = path(trustStore, "LEVEE_TRUST_STORE");
    if (keys.isEmpty()
        && trusted.isEmpty()
        && keyStorePasswordFile == null
        && trustStorePasswordFile == null) {
      return Optional.empty();
    }
    if (keys.isEmpty() || trusted.isEmpty()) {
      throw usage("TLS needs both --key-store and --trust-store");
    }
    return Optional.of(
        new TlsOptions(
            keys.get(),
            password(keyStorePasswordFile, "--key-store", "LEVEE_KEY_STORE_PASSWORD"),
            trusted.get(),
            password(trustStorePasswordFile, "--trust-store", "LEVEE_TRUST_STORE_PASSWORD")));
  }

  private String password(Path file, String option, String variable) throws IOException {
    if (file == null) {
      String value = System.getenv(variable);
      if (value == null) {
        throw usage(
            "%s needs a password. Give %s-password-file, or set %s"
                .formatted(option, option, variable));
      }
      return value;
    }
    try (BufferedReader reader = Files.newBufferedReader(file)) {
      return Objects.requireNonNullElse(reader.readLine(), "");
    } catch (IOException e) {
      throw new IOException(
          "Cannot read the password file %s: %s. Name a readable UTF-8 file whose first line is the password."
              .formatted(file, e),
          e);
    }
  }

  private static Optional<Path> path(Path option, String variable) {
    return Optional.ofNullable(option)
        .or(() ->
            Optional.ofNullable(System.getenv(variable))
                .filter(text -> !text.isBlank())
                .map(Path::of));
  }

  private ParameterException usage(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}

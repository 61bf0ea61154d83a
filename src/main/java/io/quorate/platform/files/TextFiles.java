package io.quorate.platform.files;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.yaml.snakeyaml.reader.UnicodeReader;

/** Reads files that people write. */
public final class TextFiles {
  private TextFiles() {}

  /**
   * The text of a file: UTF-8, unless it begins with the byte order mark of UTF-16.
   *
   * @throws java.nio.charset.CharacterCodingException if it is not valid in its encoding
   */
  public static String decode(byte[] content) throws IOException {
    return new UnicodeReader(new ByteArrayInputStream(content)).readAllAsString();
  }
}

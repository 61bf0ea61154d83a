package io.quorate.net.http;

/** Bytes of a response body, which nobody changes any more. */
public interface BodyPart {
  /** The array that holds the bytes from its beginning. Read-only. */
  @SuppressWarnings("ExposedArray")
  byte[] unsafeArray();

  /** How many bytes of the array belong to the body. */
  int length();
}

package io.quorate.tools.backup;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

/**
 * Encrypts with AES-256 in GCM. The key belongs to one part, so the nonce can be the place of the
 * chunk: its index, and whether it is the last one. The name of the part is authenticated, too.
 */
final class CipherSeal implements ChunkSeal {
  private static final int TAG_BYTES = 16;
  private static final int NONCE_BYTES = 12;

  private final String part;
  private final SecretKey key;

  /** A seal for the chunks of {@code part}, whose {@code key} no other part has. */
  CipherSeal(String part, SecretKey key) {
    this.part = part;
    this.key = key;
  }

  @Override
  public int overheadBytes() {
    return TAG_BYTES;
  }

  @Override
  public byte[] seal(long index, boolean isLast, byte[] from, int length) {
    try {
      return cipher(Cipher.ENCRYPT_MODE, index, isLast).doFinal(from, 0, length);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has AES-GCM", e);
    }
  }

  @Override
  public byte[] open(long index, boolean isLast, byte[] sealed) throws BackupException {
    try {
      return cipher(Cipher.DECRYPT_MODE, index, isLast).doFinal(sealed);
    } catch (GeneralSecurityException e) {
      throw new BackupException.Damaged(
          part, "cannot be decrypted: the key is wrong, or chunk " + index + " was altered");
    }
  }

  private Cipher cipher(int mode, long index, boolean isLast) throws GeneralSecurityException {
    byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putLong(index).putInt(isLast ? 1 : 0).array();
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
    cipher.updateAAD(part.getBytes(StandardCharsets.UTF_8));
    return cipher;
  }
}

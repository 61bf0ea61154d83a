package io.quorate.storage.undo;

import io.quorate.base.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads files of the undo history as someone would who has the disk. */
public final class UndoFiles {
  private UndoFiles() {}

  /** All values in {@code file}; none if it is not a complete file of the history. */
  public static List<Bytes> valuesIn(Path file) throws IOException {
    List<Bytes> values = new ArrayList<>();
    if (file.toString().endsWith(UndoFile.SUFFIX)) {
      UndoFile.open(file).scan(Bytes.EMPTY, entry -> values.add(entry.value().get()));
    }
    return values;
  }
}

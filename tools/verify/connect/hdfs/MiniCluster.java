import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.SafeModeAction;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.MiniDFSCluster;

/** A NameNode and a DataNode on loopback. Each line of standard input is a command, whose number is printed when it is done. */
public class MiniCluster {
  public static void main(String[] args) throws Exception {
    Configuration configuration = new Configuration();
    configuration.set("dfs.replication", "1");
    configuration.set("hadoop.tmp.dir", args[0]);
    try (MiniDFSCluster cluster = new MiniDFSCluster.Builder(configuration, new File(args[0])).build()) {
      DistributedFileSystem files = cluster.getFileSystem();
      FileSystem.mkdirs(files, new Path("/data"), new FsPermission((short) 0755));
      files.setOwner(new Path("/data"), "connect", "connect");
      System.out.println("ready " + cluster.getNameNode().getHttpAddress().getPort() + ".");
      BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
      int count = 0;
      for (String line; (line = input.readLine()) != null; System.out.println("done " + ++count + ".")) {
        String[] words = line.split("\t");
        switch (words[0]) {
          case "copy" -> files.copyToLocalFile(false, new Path(words[1]), new Path(words[2]), true);
          case "safe-mode" -> files.setSafeMode(SafeModeAction.valueOf(words[1]));
          default -> throw new IllegalArgumentException(line);
        }
      }
    }
  }
}

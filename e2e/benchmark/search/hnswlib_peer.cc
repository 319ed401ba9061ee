// The peer of vectors.py: hnswlib_peer DOCUMENTS QUERIES DIMENSIONS COUNT M EF_CONSTRUCTION.
//
// It writes the vectors of the documents and of the queries as raw floats, and then reports. A
// report has a line with microseconds of CPU, and a line of documents for each query. The first has
// the cost of an insertion and the exact answers. Each ef on standard input gives another, with the
// cost of a query and hnswlib's answers.
#include <hnswlib/hnswlib.h>

#include <cmath>
#include <cstddef>
#include <ctime>
#include <iostream>
#include <queue>
#include <random>
#include <string>
#include <utility>
#include <vector>

namespace {

using Answer = std::priority_queue<std::pair<float, hnswlib::labeltype>>;

// Like embeddings, the vectors form overlapping clusters that extend in few directions.
std::vector<float> DrawVectors(size_t count, size_t dimensions) {
  constexpr size_t kClusters = 100;
  constexpr size_t kDirections = 16;
  std::mt19937 random(1);
  std::normal_distribution<float> normal;
  std::vector<float> centres(kClusters * dimensions);
  std::vector<float> directions(kDirections * dimensions);
  for (float& number : centres) number = normal(random) / 2;
  for (float& number : directions) number = normal(random) / std::sqrt(float{kDirections});
  std::vector<float> vectors(count * dimensions);
  for (size_t at = 0; at < vectors.size(); at += dimensions) {
    const size_t centre = random() % kClusters * dimensions;
    for (size_t i = 0; i < dimensions; ++i) vectors[at + i] = centres[centre + i];
    for (size_t direction = 0; direction < directions.size(); direction += dimensions) {
      const float weight = normal(random);
      for (size_t i = 0; i < dimensions; ++i) vectors[at + i] += weight * directions[direction + i];
    }
  }
  return vectors;
}

template <typename Work>
double MicrosOfEach(size_t count, Work work) {
  const std::clock_t begin = std::clock();
  for (size_t i = 0; i < count; ++i) work(i);
  return static_cast<double>(std::clock() - begin) * 1e6 / CLOCKS_PER_SEC /
         static_cast<double>(count);
}

void Report(double micros, const std::vector<Answer>& answers) {
  std::cout << micros << '\n';
  for (Answer answer : answers) {
    for (; !answer.empty(); answer.pop()) std::cout << answer.top().second << ' ';
    std::cout << '\n';
  }
  std::cout.flush();
}

}  // namespace

// NOLINTNEXTLINE(bugprone-exception-escape): a failure of hnswlib may end the program.
int main(int argc, char** argv) {
  if (argc != 7) return 2;
  const size_t documents = std::stoul(argv[1]);
  const size_t queries = std::stoul(argv[2]);
  const size_t dimensions = std::stoul(argv[3]);
  const size_t count = std::stoul(argv[4]);
  const std::vector<float> vectors = DrawVectors(documents + queries, dimensions);
  const auto vector = [&](size_t i) { return &vectors[i * dimensions]; };
  std::cout.write(reinterpret_cast<const char*>(vectors.data()),
                  static_cast<std::streamsize>(vectors.size() * sizeof(float)));
  std::cout.flush();

  hnswlib::L2Space space(dimensions);
  std::vector<Answer> answers(queries);
  for (size_t document = 0; document < documents; ++document) {
    for (size_t i = 0; i < queries; ++i) {
      const float distance =
          space.get_dist_func()(vector(document), vector(documents + i), &dimensions);
      if (document < count || distance < answers[i].top().first)
        answers[i].emplace(distance, document);
      if (answers[i].size() > count) answers[i].pop();
    }
  }
  hnswlib::HierarchicalNSW<float> graph(&space, documents, std::stoul(argv[5]),
                                        std::stoul(argv[6]));
  Report(MicrosOfEach(documents, [&](size_t i) { graph.addPoint(vector(i), i); }), answers);
  const auto ask = [&](size_t i) { answers[i] = graph.searchKnn(vector(documents + i), count); };
  for (size_t ef = 0; std::cin >> ef;) {
    graph.setEf(ef);
    Report(MicrosOfEach(queries, ask), answers);
  }
  return 0;
}

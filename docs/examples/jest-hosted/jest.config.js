module.exports = {
  globalSetup: 'odradek/hosted/setup',
  testEnvironment: 'odradek/jest/environment',
};
